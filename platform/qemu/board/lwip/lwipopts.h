/* lwIP without an operating system: the node's UDP socket, that of mDNS, and the TCP port of the page. */
#ifndef BALSA_LWIPOPTS_H
#define BALSA_LWIPOPTS_H

#define NO_SYS 1
#define SYS_LIGHTWEIGHT_PROT 0
#define LWIP_IPV4 1
#define LWIP_IPV6 0
#define LWIP_ARP 1
#define LWIP_ICMP 1
#define LWIP_UDP 1
#define LWIP_TCP 1
/* As the SDK sets them for a chip. */
#define TCP_MSS 1436
#define TCP_SND_BUF (4 * TCP_MSS)
#define TCP_LISTEN_BACKLOG 1
#define MEMP_NUM_TCP_PCB 16
/* Segments that wait for an earlier one would take the buffers of datagrams. */
#define TCP_QUEUE_OOSEQ 0
#define LWIP_RAW 0
#define LWIP_DHCP 0
#define LWIP_DNS 0
/* The switch sends each multicast to all boards, and lwIP without IGMP takes all that come. */
#define LWIP_IGMP 0
#define LWIP_MULTICAST_TX_OPTIONS 1
#define LWIP_NETCONN 0
#define LWIP_SOCKET 0
#define LWIP_STATS 0
#define MEM_ALIGNMENT 4
/* 8 KiB for datagrams, and room for the page's replies. */
#define MEM_SIZE (28 * 1024)
/* Enough for the frames in the socket's queues, and for some that pass through. */
/* The throttle sees only packets without options (datagrams.c). */
#define IP_OPTIONS_ALLOWED 0
#define PBUF_POOL_SIZE 44
#define PBUF_POOL_BUFSIZE 1536
#define MEMP_NUM_UDP_PCB 2
/* Datagrams are never fragmented (core/ports.ts). */
#define IP_REASSEMBLY 0
#define IP_FRAG 0
#define LWIP_NETIF_TX_SINGLE_PBUF 1
#define ETH_PAD_SIZE 2
#define ARP_TABLE_SIZE 32
#define LWIP_NO_STDINT_H 0

#endif
