/** The production encoding of configurations, for nodes that run without a replica. */
import { ConfigurationCodec } from "../../../core/wire/configuration.ts";

export const ENCODING = new ConfigurationCodec();
