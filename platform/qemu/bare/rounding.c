/*
 * In picolibc 1.8, which Debian 12 has, `floor` and `ceil` lose a carry: floor(-1073741823.5) is -1073741312
 * (picolibc/picolibc#480). The linker takes these functions in their place.
 */
#include <math.h>

double floor(double x)
{
	double whole = trunc(x);
	return signbit(x) && whole != x ? whole - 1 : whole;
}

double ceil(double x) { return -floor(-x); }
