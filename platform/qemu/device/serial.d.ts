export { consoleFlush, consoleOpen, consoleRead, consoleWrite, consoleWriteBytes } from "../../moddable/natives";
