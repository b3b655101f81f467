// What the SDK's modules do on an ESP32, read from the sources of SDK 10.5.0. Each stand-in runs this program.
import Cluster from "balsa";
import Digital from "pins/digital";
import Time from "time";
import Timer from "timer";

const { Analog, Digital: Pin, I2C, PWM, Serial, SMBus } = device.io;
const BUS = { data: 6, clock: 7, hz: 100_000 };
const PORT = { port: 1, baud: 115_200, transmit: 16, receive: 17 };

const sleep = (milliseconds) => new Promise((resolve) => Timer.set(resolve, milliseconds));
const list = (buffer) => Array.from(new Uint8Array(buffer));

function thrown(act) {
	try {
		act();
		return "nothing";
	} catch (error) {
		return error.message.split(/[:;]/)[0];
	}
}

function withOpen(object, use) {
	try {
		return use(object);
	} finally {
		object.close();
	}
}

/** The instrument of cases.devices.js. Register N has the duty cycle of pin N in percent; a write drives a pin. */
const meter = new SMBus({ ...BUS, address: 0x10 });
const percent = (pin) => meter.readUint8(pin);

/** Each row has a name, what a chip gives, and a function that must give the same. */
const CASES = [
	[
		"a timer that schedules itself without an interval ends",
		1,
		async () => {
			let calls = 0;
			Timer.set((id) => Timer.schedule(id, 10 + 0 * calls++), 10);
			await sleep(100);
			return calls;
		},
	],
	[
		"a timer with an interval of 0 repeats",
		true,
		async () => {
			let calls = 0;
			const timer = Timer.repeat(() => calls++, 0);
			await sleep(100);
			Timer.clear(timer);
			return calls > 1;
		},
	],
	[
		"a delay must be a number from 0 on, also for device.system.sleep",
		["invalid delay", "invalid delay", "nothing", "invalid delay"],
		() => [...[-1, Number.NaN, 0].map((ms) => thrown(() => Timer.delay(ms))), thrown(() => device.system.sleep(-1))],
	],
	[
		"`using` closes a pin",
		"nothing",
		() => {
			{
				using _ = new Pin({ pin: 8, mode: Pin.Input });
			}
			return thrown(() => new Pin({ pin: 8, mode: Pin.Input }).close());
		},
	],
	[
		"a timer that was paused in its callback can be scheduled again",
		2,
		async () => {
			let calls = 0;
			const timer = Timer.set((id) => ++calls === 1 && Timer.schedule(id));
			await sleep(30);
			Timer.schedule(timer, 0);
			await sleep(30);
			return calls;
		},
	],
	[
		"a delay may be a text",
		true,
		async () => {
			const start = Time.ticks;
			await sleep("50");
			return Time.delta(start) >= 49;
		},
	],
	[
		"a timer that has ended cannot be scheduled",
		"the timer has ended",
		async () => {
			const timer = Timer.set(() => {});
			await sleep(30);
			return thrown(() => Timer.schedule(timer, 10));
		},
	],
	[
		"a repeating timer makes up for the calls that a delay has held back",
		true,
		async () => {
			let calls = 0;
			const timer = Timer.repeat(() => calls++, 20);
			Timer.delay(200);
			while (calls === 0) await sleep(0);
			for (let turns = 0; turns < 12; turns++) await sleep(0);
			Timer.clear(timer);
			return calls >= 10;
		},
	],
	[
		"pins/digital takes a value as a number of one byte",
		[100, 0, 100, 0, 0],
		() =>
			withOpen(new Digital(2, Digital.Output), (pin) =>
				["1", "0", true, 256, "on"].map((value) => pin.write(value) ?? percent(2)),
			),
	],
	[
		"opening a high pin again, or making it an input, ends its high level; closing it does not",
		[100, 0, 0],
		() => {
			withOpen(new Digital(2, Digital.Output), (pin) => pin.write(1));
			const closed = percent(2);
			const pin = new Digital(2, Digital.Output);
			const reopened = percent(2);
			pin.write(1);
			pin.mode(Digital.Input);
			return [closed, reopened, percent(2)];
		},
	],
	["there is no pin 99", "there is no pin 99", () => thrown(() => new Digital(99, Digital.Output))],
	[
		"an input that nothing drives follows its pull resistor",
		[1, 0],
		() => [Digital.InputPullUp, Digital.InputPullDown].map((mode) => new Digital(3, mode).read()),
	],
	[
		"an ECMA-419 pin opens once, and its direction is fixed",
		["in use", "can't read output", "can't write input"],
		() => [
			...withOpen(new Pin({ pin: 8, mode: Pin.Output }), (pin) => [
				thrown(() => new PWM({ pin: 8 })),
				thrown(() => pin.read()),
			]),
			withOpen(new Pin({ pin: 8, mode: Pin.Input }), (pin) => thrown(() => pin.write(1))),
		],
	],
	[
		"an output that is active low begins high, and close releases it",
		[100, 0],
		() => [withOpen(new Pin({ pin: 8, mode: Pin.Output, activeLow: true }), () => percent(8)), percent(8)],
	],
	[
		"edges that come together lead to one call, and only the chosen edge counts",
		["invalid edges", 1, 1],
		async () => {
			let calls = 0;
			const options = { pin: 9, mode: Pin.InputPullUp, onReadable: () => calls++ };
			const withoutEdge = thrown(() => new Pin(options));
			const pin = new Pin({ ...options, edge: Pin.Falling });
			for (const level of [0, 1, 0]) meter.writeUint8(9, level);
			await sleep(30);
			const afterFalls = calls;
			meter.writeUint8(9, 1);
			await sleep(30);
			pin.close();
			return [withoutEdge, afterFalls, calls];
		},
	],
	[
		"an analog input has 12 bits, and saturates at 2.45 V",
		[12, 1671, 4095, "not analog pin"],
		() => [
			...withOpen(new Analog({ pin: 0 }), (input) => [input.resolution, input.read()]),
			withOpen(new Analog({ pin: 1 }), (input) => input.read()),
			thrown(() => new Analog({ pin: 22 })),
		],
	],
	[
		"PWM takes steps up to its resolution, and the largest is always high",
		[1024, 10, 50, 100, "invalid value", 0],
		() => [
			...withOpen(new PWM({ pin: 5 }), (pwm) => [
				pwm.hz,
				pwm.resolution,
				pwm.write(512) ?? percent(5),
				pwm.write(1023) ?? percent(5),
				thrown(() => pwm.write(1024)),
			]),
			percent(5),
		],
	],
	[
		"PWM has six channels, and a lowest frequency",
		["no ledc channel", "invalid hz for this resolution"],
		() => {
			const all = [10, 11, 12, 13, 18, 19].map((pin) => new PWM({ pin }));
			const seventh = thrown(() => new PWM({ pin: 14 }));
			for (const pwm of all) pwm.close();
			return [seventh, thrown(() => new PWM({ pin: 14, hz: 50, resolution: 8 }))];
		},
	],
	[
		"I2C gives a buffer for a count and a count for a buffer, and refuses an array",
		[[1, 2], 2, "invalid buffer", 0x0201, 0x0102],
		() =>
			withOpen(new SMBus({ ...BUS, address: 0x11 }), (chip) => [
				list(chip.read(2)),
				chip.read(new Uint8Array(2)),
				thrown(() => chip.write([1])),
				chip.readUint16(0),
				chip.readUint16(0, true),
			]),
	],
	[
		"an I2C address without a device fails, and an empty write finds that out",
		["read failed", "write failed", 1, "duplicate address"],
		() =>
			withOpen(new I2C({ ...BUS, address: 0x12 }), (bus) => [
				thrown(() => bus.read(1)),
				thrown(() => bus.write(Uint8Array.of(1))),
				bus.write(new ArrayBuffer(0)),
				thrown(() => new I2C({ ...BUS, address: 0x12 })),
			]),
	],
	[
		"a serial port has room for 128 bytes, and nothing to read is undefined",
		["output full", true, "hello", "port in use"],
		async () => {
			let text = "";
			const port = new Serial({
				...PORT,
				onReadable() {
					text += String.fromArrayBuffer(this.read());
				},
			});
			const full = thrown(() => port.write(new Uint8Array(129)));
			const isEmpty = port.read() === undefined;
			port.write(ArrayBuffer.fromString("hello"));
			while (text.length < 5) await sleep(10);
			port.close();
			return [full, isEmpty, text, thrown(() => new Serial({ ...PORT, port: 0 }))];
		},
	],
	["the clock is set at the start", true, () => new Date().getFullYear() >= 2025],
	[
		"local time is UTC plus the zone and the summer time",
		[2, -120, "2001-09-09T04:00:00.000Z", "2001-09-09T04:00:00.000Z", "Sun Sep 09 2001 02:00:00 GMT+0200"],
		() => {
			Time.set(999_993_600);
			Time.timezone = 3600;
			Time.dst = 3600;
			const now = new Date();
			now.setSeconds(0);
			const made = [new Date(2001, 8, 9, 6), new Date("2001-09-09T06:00")].map((date) => date.toISOString());
			return [now.getHours(), now.getTimezoneOffset(), ...made, String(now)];
		},
	],
	["the difference of two ticks survives their wrap", 20, () => Time.delta(2 ** 31 - 10, -(2 ** 31) + 10)],
];

export default async function main() {
	new Cluster();
	for (const [name, expected, find] of CASES) {
		const found = await (async () => JSON.stringify(await find()))().catch(String);
		if (found !== JSON.stringify(expected)) trace(`differs: ${name}: ${found}\n`);
	}
	trace(`${CASES.length} cases have run\n`);
}
