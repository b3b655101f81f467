/** Tests use a Moddable SDK only if $MODDABLE asks for that, because one that is merely installed may be of any release. */
import { findSdk } from "../host/build/moddable/installed.ts";

export const namedSdk = (): string | undefined => (process.env["MODDABLE"] ? findSdk() : undefined);
