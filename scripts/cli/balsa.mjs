#!/usr/bin/env node
// The first release had the command at this path, so a service file may name it.
import "../../host/cli/balsa.mjs";
