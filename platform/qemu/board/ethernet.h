/* The LAN9118 Ethernet controller as an lwIP network interface. */
#ifndef BALSA_ETHERNET_H
#define BALSA_ETHERNET_H

#include "lwip/netif.h"

err_t ethernetInitialize(struct netif* interface);
/* Hands every received frame to lwIP. */
void ethernetPoll(struct netif* interface);
/* Returns true if a received frame was not handed over yet. Interrupts must be masked. */
int ethernetHasFrames(void);
/* From now on, the controller lets frames for all multicast groups in. */
void ethernetHearGroups(void);

#endif
