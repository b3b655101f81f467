/* The engine's interpreter without our changes, for the figures that are nearest to those of an ESP32. */
#include "xsRun.c"
