/** The files by which Balsa judges an SDK, with a few lines in the form of each definition that the fingerprint covers. */
import { OLDEST_RELEASE } from "../../../../host/build/moddable/release.ts";

export const SMALL_SDK = {
	"tools/VERSION": `${OLDEST_RELEASE}\n`,
	"build/devices/esp32/manifest.json": '{ "build": { "EXPECTED_ESP_IDF": "v6.1" } }',
	"xs/includes/xsmc.h": "",
	"xs/sources/xsAll.h": `/* Of 2026. */
typedef struct {
	int unread;
} txOther;
typedef struct {
	int inDispatch;
} txTypeDispatch;
typedef union {
	struct { int inValue; } pair;
} txValue;
struct sxSlot {
	int inSlot; // It comes first.
};
struct sxChunk {
	int inChunk;
};
struct sxHostHooks {
	int inHooks;
};
struct sxHostFunctionBuilder {
	int inBuilder;
};
enum {
	inFlags,
	XS_MARK_FLAG,
};
enum {
	inKinds,
	XS_INSTANCE_KIND,
};
#define mxThis \\
	(inFrame + 3)
#define mxFunctionPrototype unread
`,
	"xs/sources/xsRun.c": "mxCase(XS_CODE_RUN) mxCase(XS_CODE_RUN_1) XS_CODE_RUN_ALL: inCall(); mxCase(OTHER) unread();",
	"xs/sources/xsPromise.c": `void fxAddUnhandledRejection(txMachine* the)
{
	inAdding();
}
void fxCheckUnhandledRejections(txMachine* the)
{
	inChecking();
}
void fxOther(txMachine* the)
{
	unread();
}
`,
};
