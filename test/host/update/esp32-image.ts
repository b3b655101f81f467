/** @returns a file that begins like the application of an ESP32 with the number 1234abcd */
export function esp32Image(bytes: number): Buffer {
	const file = Buffer.alloc(bytes);
	file.write("e9", 0, "hex");
	file.write("3254cdab", 32, "hex");
	file.write("1234abcd", 176, "hex");
	return file;
}
