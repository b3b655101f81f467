// As programs.js, for mistakes that need time, memory, wear or a full store. A comment names the public report that
// suggested the kind of mistake.
import Cluster from "balsa";
import choice from "choice";
import Time from "time";
import Timer from "timer";

const { Digital } = device.io;
const { hasBug } = choice;
const MINUTE = 60_000;
const cluster = new Cluster();
const output = new Digital({ pin: 4, mode: Digital.Output });
const on = () => output.write(1);
const off = () => output.write(0);
const lead = (onStart = on, onStop = off) => cluster.lead("job", { onStart, onStop });
const put = (key, value) => cluster.put(key, `${value}`).catch(() => {});

const PROGRAMS = {
	// arendst/Tasmota#2991
	"leaves a burner on that lights after two minutes"() {
		let timer;
		lead(
			() => (timer = Timer.set(on, 2 * MINUTE)),
			() => Timer.clear(timer) ?? (hasBug || off()),
		);
	},

	// arendst/Tasmota#4415
	"does not cancel a start that is delayed by half an hour"() {
		let timer;
		lead(
			() => (timer = Timer.set(on, 30 * MINUTE)),
			() => off(hasBug || Timer.clear(timer)),
		);
	},

	// esphome/feature-requests#1008
	"counts a minimum pause of ten minutes, and then never stops"() {
		let seconds = 0;
		const job = lead(() => (seconds = 0), hasBug ? () => {} : off);
		Timer.repeat(() => job.token !== 0 && ++seconds > 600 && on(), 1000);
	},

	// esphome/issues#826
	"compares ticks, which wrap after 25 days"() {
		const job = lead(() => {});
		let last = Time.ticks;
		Timer.repeat(() => {
			if (hasBug ? Time.ticks < last + 1000 : Time.delta(last) < 1000) return;
			last = Time.ticks;
			output.write(job.token !== 0);
		}, 250);
	},

	// arendst/Tasmota#21966
	"subtracts unsigned ticks, which wrap after 50 days"() {
		const job = lead(() => {});
		let last = Time.ticks >>> 0;
		Timer.repeat(() => {
			const passed = (Time.ticks >>> 0) - last;
			if ((hasBug ? passed : passed >>> 0) < 1000) return;
			last = Time.ticks >>> 0;
			output.write(job.token !== 0);
		}, 250);
	},

	// esphome/issues#1663
	"sets a timer for a month"() {
		let days = 0;
		lead();
		if (hasBug) Timer.set(() => put("service", "due"), 30 * 1440 * MINUTE);
		else Timer.repeat(() => ++days === 30 && put("service", "due"), 1440 * MINUTE);
	},

	// arendst/Tasmota#4152
	"goes by a clock that it never sets"() {
		if (!hasBug) Time.set(choice.seconds());
		lead(() => output.write(new Date().getHours() !== 12));
	},

	// arendst/Tasmota#6169
	"takes tomorrow for the day of the month plus one"() {
		// Its clock is right from the start, as with a clock chip.
		Time.set(Date.now() / 1000);
		const job = lead();
		let day = new Date().getDate();
		Timer.repeat(() => {
			const today = new Date().getDate();
			if (!hasBug || today === day + 1) day = today;
			output.write(job.token !== 0 && day === today);
		}, 1000);
	},

	// arendst/Tasmota#63
	"has a buffer for a day of readings"() {
		const readings = new Float32Array(hasBug ? 86_400 : 1440);
		lead(() => on(readings.fill(0)));
	},

	// arendst/Tasmota#1123
	"keeps every reading"() {
		const readings = [];
		lead();
		Timer.repeat(() => readings.push({ celsius: 21 }) > 100 && !hasBug && readings.shift(), MINUTE);
	},

	// arendst/Tasmota#13251
	"starts another repeating timer at each check"() {
		let timer;
		lead();
		Timer.repeat(() => {
			if (!hasBug) Timer.clear(timer);
			timer = Timer.repeat(() => {}, 5000);
		}, 2 * MINUTE);
	},

	// esphome/issues#6585
	"writes a value that has not changed"() {
		lead();
		Timer.repeat(() => (hasBug || cluster.get(`energy/${cluster.id}`) !== "0") && put(`energy/${cluster.id}`, 0), 100);
	},

	// esphome/feature-requests#461
	"stores each total under a new key"() {
		const job = lead();
		let count = 0;
		Timer.repeat(() => job.token !== 0 && put(hasBug ? `total/${job.token}/${++count}` : "total", count), 5 * MINUTE);
	},
};

PROGRAMS[choice.name]();
