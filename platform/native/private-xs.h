/*
 * The private header of XS, for an engine whose structures Balsa was checked against. BALSA_PRIVATE_XS says whether it
 * is included. If not, C must use only the public xsmc.h.
 *
 * The version of XS does not tell: SDK 7.2 and 8.2 have the same one, and keep `this` at different offsets of a frame.
 * So the manifest compares a fingerprint, and sets BALSA_SDK_CHECKED (host/build/moddable/fingerprint.mjs). The engine
 * of the emulated boards is pinned, and is recognized by its platform header.
 */
#ifndef BALSA_PRIVATE_XS_H
#define BALSA_PRIVATE_XS_H

#include "xsPlatform.h"

#if defined(BALSA_PLATFORM_H) || BALSA_SDK_CHECKED
#define BALSA_PRIVATE_XS 1
#include "xsAll.h"
#else
#define BALSA_PRIVATE_XS 0
#endif

#endif
