/*
 * The outputs of jobs on every board (`OutputDriver` of application/access/host.ts). Each pin has a deadline, and a timer
 * below the engine switches the pin off when that has passed. platform/simulated/outputs.ts is the twin for simulations.
 *
 * The file that includes this one defines `setLevel`, and keeps its timer from running during these functions.
 */
#ifndef BALSA_OUTPUTS_H
#define BALSA_OUTPUTS_H

#include <stdbool.h>
#include <stdint.h>

/* The timer repeats, so that no write has to set it again. Its period comes out of the outputs' margin of 100 ms. */
enum { OUTPUT_PINS = 64, OUTPUT_PERIOD_MICROSECONDS = 20000 };

/* For what the timer calls. It becomes part of its caller, and so is in RAM if the caller is. */
#define OUTPUT_INLINE static inline __attribute__((always_inline))

static void setLevel(unsigned pin, bool level);

static struct {
	/* By pin: its deadline, which stays after it has passed; 0 while the pin is switched off. */
	uint64_t untilMs[OUTPUT_PINS];
	bool offLevel[OUTPUT_PINS], isOn[OUTPUT_PINS];
	/* When an `onStop` is overdue, so that the board must restart; 0 for never. */
	uint64_t restartMs;
} outputs;

OUTPUT_INLINE void outputSwitch(unsigned pin, bool isOn)
{
	outputs.isOn[pin] = isOn;
	setLevel(pin, isOn != outputs.offLevel[pin]);
}

static void outputOpen(unsigned pin, bool offLevel)
{
	outputs.untilMs[pin] = 0;
	outputs.offLevel[pin] = offLevel;
	outputSwitch(pin, false);
}

static bool outputDrive(unsigned pin, uint64_t untilMs, uint64_t nowMs)
{
	bool isInTime = untilMs == 0 || outputs.untilMs[pin] == 0 || nowMs < outputs.untilMs[pin];

	if (isInTime)
		outputs.untilMs[pin] = untilMs;
	if (outputs.isOn[pin] != (nowMs < outputs.untilMs[pin]))
		outputSwitch(pin, !outputs.isOn[pin]);
	return isInTime;
}

/* Returns true if the caller must release all pins and restart the board. */
OUTPUT_INLINE bool outputsExpire(uint64_t nowMs)
{
	for (unsigned pin = 0; pin < OUTPUT_PINS; pin++)
		if (outputs.isOn[pin] && nowMs >= outputs.untilMs[pin])
			outputSwitch(pin, false);
	return outputs.restartMs != 0 && nowMs >= outputs.restartMs;
}

#endif
