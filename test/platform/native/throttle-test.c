/*
 * platform/native/throttle.h, driven by lines of standard input, one for each datagram:
 *   MILLISECONDS ADDRESS PORT SENDER GENUINE
 * The answer is 1 if the datagram reaches the node, else 0.
 */
#include <stdio.h>

#include "throttle.h"

int main(void)
{
	static struct Throttle throttle;
	unsigned nowMs, address, port, sender, isGenuine;

	while (scanf("%u %u %u %u %u", &nowMs, &address, &port, &sender, &isGenuine) == 5) {
		int isAdmitted = throttleAdmits(&throttle, address, (uint16_t)port, nowMs);

		printf("%d\n", isAdmitted);
		if (!isAdmitted)
			continue;
		throttleDeliver(&throttle, address, (uint16_t)port, (uint8_t)sender);
		if (!isGenuine)
			throttleCharge(&throttle, nowMs);
		throttleSettle(&throttle, nowMs);
	}
	return 0;
}
