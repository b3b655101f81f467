/* What radio.c and multicast.c of platform/moddable expect of the SDK's host, and of an lwIP that has a thread of its own. */
#ifndef BALSA_XS_HOST_H
#define BALSA_XS_HOST_H

#include "../board/ethernet.h"

/* Of a later XS than that of the emulated board. */
#define xsmcToUnsigned(SLOT) fxToUnsigned(the, &(SLOT))

int modMessagePostToMachine(void *machine, uint8_t *message, uint16_t length,
	void (*deliver)(void *machine, void *context, uint8_t *message, uint16_t length), void *context);

/* Here lwIP runs on the script's thread. */
struct tcpip_api_call_data {
	err_t err;
};
#define tcpip_api_call(FUNCTION, DATA) (FUNCTION)(DATA)

/* Without IGMP, only the controller's filter keeps multicasts out. */
#define igmp_joingroup(ADDRESS, GROUP) ((void)(GROUP), ethernetHearGroups(), ERR_OK)
#define igmp_leavegroup(ADDRESS, GROUP) ERR_OK

#endif
