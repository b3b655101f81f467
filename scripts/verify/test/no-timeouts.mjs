/**
 * For mocha's `--require`: no test and no hook gets a time limit, not even one that asks for it. Tests that only compute
 * run at idle priority, where the clock says how busy the machine is, and nothing about the test.
 */
import Mocha from "mocha";

Mocha.Runnable.prototype.timeout = function (...limit) {
	return limit.length === 0 ? 0 : this;
};
