/**
 * The device classes that Home Assistant accepts. It drops an entity with any other, and says so only in its own log.
 * Sources in home-assistant/core: generated/device_classes.json, and DEVICE_CLASS_UNITS of components/sensor/const.py.
 */

const list = (text: string) => text.split(/,\s+/);

const ENERGY = list("J, kJ, MJ, GJ, mWh, Wh, kWh, MWh, GWh, TWh, cal, kcal, Mcal, Gcal");
const PRESSURE = list("mPa, Pa, hPa, kPa, bar, cbar, mbar, mmHg, inHg, inH₂O, psi");
const VOLUME = list("mL, L, m³, ft³, CCF, MCF, gal, fl. oz.");

/** The units of the classes that are common on boards. Those of the other classes are not checked. */
export const UNITS: Readonly<Record<string, readonly string[]>> = {
	aqi: [],
	atmospheric_pressure: PRESSURE,
	battery: ["%"],
	carbon_dioxide: ["ppm"],
	current: ["mA", "A"],
	distance: list("mm, cm, m, km, in, ft, yd, mi, nmi"),
	duration: list("μs, ms, s, min, h, d"),
	energy: ENERGY,
	energy_storage: ENERGY,
	frequency: list("Hz, kHz, MHz, GHz"),
	gas: list("L, m³, ft³, CCF, MCF"),
	humidity: ["%"],
	illuminance: ["lx"],
	moisture: ["%"],
	ph: [],
	power: list("mW, W, kW, MW, GW, TW"),
	precipitation: list("mm, cm, in"),
	pressure: PRESSURE,
	signal_strength: ["dB", "dBm"],
	temperature: ["°C", "°F", "K"],
	voltage: list("μV, mV, V, kV, MV"),
	volume: VOLUME,
	volume_flow_rate: list("mL/s, L/s, L/min, L/h, m³/s, m³/min, m³/h, ft³/min, gal/min, gal/h, gal/d"),
	volume_storage: VOLUME,
	water: list("L, m³, ft³, CCF, MCF, gal"),
	weight: list("μg, mg, g, kg, oz, lb, st"),
};

const OTHER_QUANTITIES = list(`absolute_humidity, apparent_power, area, blood_glucose_concentration, carbon_monoxide,
	conductivity, data_rate, data_size, energy_distance, irradiance, monetary, nitrogen_dioxide, nitrogen_monoxide,
	nitrous_oxide, ozone, pm1, pm10, pm25, pm4, power_factor, precipitation_intensity, radon, reactive_energy,
	reactive_power, sound_pressure, speed, sulphur_dioxide, temperature_delta, volatile_organic_compounds,
	volatile_organic_compounds_parts, wind_direction, wind_speed`);

/** The classes of numbers, and of sensors whose value is a number. */
export const QUANTITIES = [...Object.keys(UNITS), ...OTHER_QUANTITIES].sort();
export const TEXT_CLASSES = list("date, enum, timestamp, uptime");
export const SWITCH_CLASSES = ["outlet", "switch"];
export const BINARY_CLASSES = list(`battery, battery_charging, carbon_monoxide, cold, connectivity, door, garage_door,
	gas, glass_break, heat, light, lock, moisture, motion, moving, occupancy, opening, plug, power, presence, problem,
	running, safety, smoke, sound, tamper, update, vibration, window`);
export const STATE_CLASSES = list("measurement, measurement_angle, total, total_increasing");
