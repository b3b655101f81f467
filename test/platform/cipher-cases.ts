/**
 * What the port `Cipher` must do, as cases without a test framework: published vectors, and the limits of its arguments.
 * They run with node:crypto (cipher.test.ts) and inside XS with mbed TLS (test/xs/cipher.xs.ts).
 */
import { type Cipher, HASH_BYTES, NONCE_BYTES, SEAL_TAG_BYTES } from "../../core/ports.ts";
import { bytesOf, type Case, equal, hexOf, throwsRangeError } from "../core/bytes-cases.ts";

/** AES-CCM: the source, key, nonce, associated data, text, and the encrypted text with its tag. */
export const SEALED = [
	[
		"RFC 3610 #1",
		"c0c1c2c3c4c5c6c7c8c9cacbcccdcecf",
		"00000003020100a0a1a2a3a4a5",
		"0001020304050607",
		"08090a0b0c0d0e0f101112131415161718191a1b1c1d1e",
		"588c979a61c663d2f066d0c2c0f989806d5f6b61dac38417e8d12cfdf926e0",
	],
	[
		"RFC 3610 #2",
		"c0c1c2c3c4c5c6c7c8c9cacbcccdcecf",
		"00000004030201a0a1a2a3a4a5",
		"0001020304050607",
		"08090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f",
		"72c91a36e135f8cf291ca894085c87e3cc15c439c9e43a3ba091d56e10400916",
	],
	[
		"RFC 3610 #3",
		"c0c1c2c3c4c5c6c7c8c9cacbcccdcecf",
		"00000005040302a0a1a2a3a4a5",
		"0001020304050607",
		"08090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f20",
		"51b1e5f44a197d1da46b0f8e2d282ae871e838bb64da8596574adaa76fbd9fb0c5",
	],
	[
		"RFC 3610 #4",
		"c0c1c2c3c4c5c6c7c8c9cacbcccdcecf",
		"00000006050403a0a1a2a3a4a5",
		"000102030405060708090a0b",
		"0c0d0e0f101112131415161718191a1b1c1d1e",
		"a28c6865939a9a79faaa5c4c2a9d4a91cdac8c96c861b9c9e61ef1",
	],
	[
		"RFC 3610 #5",
		"c0c1c2c3c4c5c6c7c8c9cacbcccdcecf",
		"00000007060504a0a1a2a3a4a5",
		"000102030405060708090a0b",
		"0c0d0e0f101112131415161718191a1b1c1d1e1f",
		"dcf1fb7b5d9e23fb9d4e131253658ad86ebdca3e51e83f077d9c2d93",
	],
	[
		"RFC 3610 #6",
		"c0c1c2c3c4c5c6c7c8c9cacbcccdcecf",
		"00000008070605a0a1a2a3a4a5",
		"000102030405060708090a0b",
		"0c0d0e0f101112131415161718191a1b1c1d1e1f20",
		"6fc1b011f006568b5171a42d953d469b2570a4bd87405a0443ac91cb94",
	],
	[
		"RFC 3610 #13",
		"d7828d13b2b0bdc325a76236df93cc6b",
		"00412b4ea9cdbe3c9696766cfa",
		"0be1a88bace018b1",
		"08e8cf97d820ea258460e96ad9cf5289054d895ceac47c",
		"4cb97f86a2a4689a877947ab8091ef5386a6ffbdd080f8e78cf7cb0cddd7b3",
	],
	[
		"RFC 3610 #14",
		"d7828d13b2b0bdc325a76236df93cc6b",
		"0033568ef7b2633c9696766cfa",
		"63018f76dc8a1bcb",
		"9020ea6f91bdd85afa0039ba4baff9bfb79c7028949cd0ec",
		"4ccb1e7ca981befaa0726c55d378061298c85c92814abc33c52ee81d7d77c08a",
	],
	[
		"RFC 3610 #15",
		"d7828d13b2b0bdc325a76236df93cc6b",
		"00103fe41336713c9696766cfa",
		"aa6cfa36cae86b40",
		"b916e0eacc1c00d7dcec68ec0b3bbb1a02de8a2d1aa346132e",
		"b1d23a2220ddc0ac900d9aa03c61fcf4a559a4417767089708a776796edb723506",
	],
	[
		"RFC 3610 #16",
		"d7828d13b2b0bdc325a76236df93cc6b",
		"00764c63b8058e3c9696766cfa",
		"d0d0735c531e1becf049c244",
		"12daac5630efa5396f770ce1a66b21f7b2101c",
		"14d253c3967b70609b7cbb7c499160283245269a6f49975bcadeaf",
	],
	[
		"RFC 3610 #17",
		"d7828d13b2b0bdc325a76236df93cc6b",
		"00f8b678094e3b3c9696766cfa",
		"77b60f011c03e1525899bcae",
		"e88b6a46c78d63e52eb8c546efb5de6f75e9cc0d",
		"5545ff1a085ee2efbf52b2e04bee1e2336c73e3f762c0c7744fe7e3c",
	],
	[
		"RFC 3610 #18",
		"d7828d13b2b0bdc325a76236df93cc6b",
		"00d560912d3f703c9696766cfa",
		"cd9044d2b71fdb8120ea60c0",
		"6435acbafb11a82e2f071d7ca4a5ebd93a803ba87f",
		"009769ecabdf48625594c59251e6035722675e04c847099e5ae0704551",
	],
	[
		"NIST SP 800-38C, VTT128 #3",
		"368f35a1f80eaaacd6bb136609389727",
		"842a8445847502ea77363a16b6",
		"34396dfcfa6f742aea7040976bd596497a7a6fa4fb85ee8e4ca394d02095b7bf",
		"1cccd55825316a94c5979e049310d1d717cdfb7624289dac",
		"1a58094f0e8c6035a5584bfa8d1009c5f78fd2ca487ff222f6d1d897d6051618",
	],
] as const;

/** HMAC-SHA-256: the source, key, text, and the first bytes of the result. RFC 4231 #6 has a key longer than a block. */
export const AUTHENTICATED = [
	[
		"RFC 4231 #1",
		"0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b",
		"4869205468657265",
		"b0344c61d8db38535ca8afceaf0bf12b881dc200c9833da726e9376c2e32cff7",
	],
	[
		"RFC 4231 #2",
		"4a656665",
		"7768617420646f2079612077616e7420666f72206e6f7468696e673f",
		"5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843",
	],
	[
		"RFC 4231 #6",
		"aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa",
		"54657374205573696e67204c6172676572205468616e20426c6f636b2d53697a65204b6579202d2048617368204b6579204669727374",
		"60e431591ee0b67f0d8a26aacbf5b77f8e0bc6213728c5140546040f0ee37f54",
	],
	[
		"NIST CAVS #1",
		"cdffd34e6b16fdc0",
		"d83e78b99ab61709608972b36e76a575603db742269cc5dd4e7d5ca7816e26b65151c92632550cb4c5253c885d5fce53bc47459a1dbd5652786c4aac0145a532f12c05138af04cbb558101a7af5df478834c2146594dd73690d01a4fe72545894335f427ac70204798068cb86c5a600b40b414ede23590b41e1192373df84fe3",
		"c6f0dde266cb4a26d41e8259d33499cc",
	],
	[
		"NIST CAVS #2",
		"6d97bb5892245be2",
		"13c2b391d59c0252ca5d2302beaaf88c4bcd779bb505ad9a122003dfae4cc123ad2bd036f225c4f040021a6b9fb8bd6f0281cf2e2631a732bdc71693cc42ef6d52b6c6912a9ef77b3274eb85ad7f965ae6ed44ac1721962a884ec7acfb4534b1488b1c0c45afa4dae8da1eb7b0a88a3240365d7e4e7d826abbde9f9203fd99d7",
		"31588e241b015319a5ab8c4527296498",
	],
] as const;

/** HKDF-SHA-256: the source, secret, salt, info and result. */
export const DERIVED = [
	[
		"RFC 5869 #1",
		"0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b",
		"000102030405060708090a0b0c",
		"f0f1f2f3f4f5f6f7f8f9",
		"3cb25f25faacd57a90434f64d0362f2a2d2d0a90cf1a5a4c5db02d56ecc4c5bf34007208d5b887185865",
	],
	[
		"RFC 5869 #2",
		"000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f",
		"606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeaf",
		"b0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff",
		"b11e398dc80327a1c8e7f78c596a49344f012eda2d4efad8a050cc4c19afa97c59045a99cac7827271cb41c65e590e09da3275600c2f09b8367793a9aca3db71cc30c58179ec3e87c14c01d5c1f3434f1d87",
	],
	[
		"RFC 5869 #3",
		"0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b0b",
		"",
		"",
		"8da4e775a563c18f715f802a063c5a31b8a11f5c5ee1879ec3454e5f3c738d2d9d201395faa4b61a96c8",
	],
] as const;

/** Offset of the text in a datagram: behind the longest associated data and the nonce. */
const TEXT = 64;
const NONCE = TEXT - NONCE_BYTES;

/** @returns the cases for one implementation of the port */
export function cipherCases(cipher: Cipher): Case[] {
	const sealed = SEALED.map(([name, key, nonce, head, text, result]) => ({
		name: `AES-CCM, ${name}`,
		run: () => {
			const bytes = new Uint8Array(TEXT + result.length / 2);
			const secret = bytesOf(`ff${key}`);
			const source = bytesOf(text);
			const length = source.length;
			bytes.set(bytesOf(head));
			bytes.set(bytesOf(nonce), NONCE);
			cipher.seal(secret, 1, bytes, head.length / 2, NONCE, TEXT, source, 0, length);
			equal(hexOf(bytes, TEXT, bytes.length), result, "sealed");
			equal(cipher.open(secret, 1, bytes, head.length / 2, NONCE, TEXT, length, TEXT - 1), true, "its own");
			equal(hexOf(bytes, TEXT - 1, TEXT - 1 + length), text, "opened");
		},
	}));
	const authenticated = AUTHENTICATED.map(([name, key, text, result]) => ({
		name: `HMAC-SHA-256, ${name}`,
		run: () => {
			const tag = new Uint8Array(HASH_BYTES + 2);
			const length = result.length / 2;
			cipher.authenticate(bytesOf(key), bytesOf(`00${text}`), 1, text.length / 2, tag, 1, length);
			equal(hexOf(tag, 0, length + 2), `00${result}00`, "tag");
		},
	}));
	const derived = DERIVED.map(([name, secret, salt, info, result]) => ({
		name: `HKDF-SHA-256, ${name}`,
		run: () => {
			const target = new Uint8Array(result.length / 2);
			cipher.derive(bytesOf(secret), bytesOf(salt), bytesOf(info), target);
			equal(hexOf(target, 0, target.length), result, "derived");
		},
	}));
	return [...sealed, ...authenticated, ...derived, ...forgeries(cipher), ...wrongRanges(cipher)];
}

const LENGTH = 20;

/** @returns a sealed datagram with a head of 10 bytes, the nonce and a text */
function sample(cipher: Cipher, key: Uint8Array): Uint8Array {
	const bytes = new Uint8Array(TEXT + LENGTH + SEAL_TAG_BYTES);
	for (let i = 0; i < TEXT; i++) bytes[i] = i;
	cipher.seal(key, 0, bytes, 10, NONCE, TEXT, new Uint8Array(LENGTH).fill(7), 0, LENGTH);
	return bytes;
}

function forgeries(cipher: Cipher): Case[] {
	return [
		{
			name: "AES-CCM refuses each flipped bit of head, nonce, text, tag and key",
			run: () => {
				const key = bytesOf("c0c1c2c3c4c5c6c7c8c9cacbcccdcecf");
				const genuine = sample(cipher, key);
				const open = (bytes: Uint8Array) => cipher.open(key, 0, bytes, 10, NONCE, TEXT, LENGTH, TEXT);
				for (let bit = 0; bit < 8 * genuine.length; bit++) {
					const bytes = genuine.slice();
					bytes[bit >>> 3] ^= 1 << (bit & 7);
					// No one checks the bytes between head and nonce.
					const isFree = bit >= 80 && bit < 8 * NONCE;
					equal(open(bytes), isFree, `bit ${bit}`);
				}
				for (let bit = 0; bit < 8 * key.length; bit++) {
					key[bit >>> 3] ^= 1 << (bit & 7);
					equal(open(genuine.slice()), false, `bit ${bit} of the key`);
					key[bit >>> 3] ^= 1 << (bit & 7);
				}
				equal(open(genuine.slice()), true, "the genuine one");
			},
		},
		{
			name: "compares ranges",
			run: () => {
				const a = bytesOf("0001020304");
				const b = bytesOf("01020305");
				equal(cipher.equals(a, 1, b, 0, 3), true, "equal bytes");
				equal(cipher.equals(a, 1, b, 0, 4), false, "another last byte");
				equal(cipher.equals(a, 0, b, 0, 1), false, "another first byte");
				equal(cipher.equals(a, 5, b, 4, 0), true, "no bytes");
			},
		},
	];
}

function wrongRanges(cipher: Cipher): Case[] {
	const key = new Uint8Array(16);
	const bytes = new Uint8Array(64);
	const text = new Uint8Array(16);
	const sealing: readonly [string, () => void][] = [
		["a short key", () => cipher.seal(key, 1, bytes, 10, 0, 16, text, 0, 16)],
		["a long head", () => cipher.seal(key, 0, bytes, 65, 0, 16, text, 0, 16)],
		["a nonce beyond the end", () => cipher.seal(key, 0, bytes, 10, 52, 16, text, 0, 16)],
		["no room for the tag", () => cipher.seal(key, 0, bytes, 10, 0, 41, text, 0, 16)],
		["a long text", () => cipher.seal(key, 0, bytes, 10, 0, 16, text, 1, 16)],
		["a negative length", () => cipher.seal(key, 0, bytes, 10, 0, 16, text, 0, -1)],
		["a tag beyond the end", () => cipher.open(key, 0, bytes, 10, 0, 16, 41, 16)],
		["a target beyond the end", () => cipher.open(key, 0, bytes, 10, 0, 16, 16, 49)],
		["a long text of HMAC", () => cipher.authenticate(key, bytes, 1, 64, text, 0, 8)],
		["no room for the tag of HMAC", () => cipher.authenticate(key, bytes, 0, 64, text, 9, 8)],
		["a tag longer than the hash", () => cipher.authenticate(key, bytes, 0, 64, bytes, 0, 33)],
		["a long first range", () => cipher.equals(text, 1, bytes, 0, 16)],
		["a long second range", () => cipher.equals(bytes, 0, text, 1, 16)],
	];
	return sealing.map(([name, run]) => ({ name: `throws at ${name}`, run: () => throwsRangeError(run, name) }));
}
