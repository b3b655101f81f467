/* What other C files may ask of gauges.c. */
#ifndef BALSA_GAUGES_H
#define BALSA_GAUGES_H

/* The free places in the message queue of an XS machine. Any thread may ask. */
unsigned gaugeFreeMessages(void *machine);

#endif
