/* For tests: unlocks the pseudo-terminal whose master is file 3, and prints its path. Node.js has no call for that. */
#define _XOPEN_SOURCE 600
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>

enum { MASTER = 3 };

int main(void)
{
	const char *path = 0 == grantpt(MASTER) && 0 == unlockpt(MASTER) ? ptsname(MASTER) : NULL;

	/* Some builds of Node.js make a file blocking when they hand it to a child. The test would then hang in its first read. */
	fcntl(MASTER, F_SETFL, fcntl(MASTER, F_GETFL) | O_NONBLOCK);
	return NULL == path || fputs(path, stdout) < 0;
}
