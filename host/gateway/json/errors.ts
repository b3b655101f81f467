/** Errors of gRPC as etcd 3.4 and 3.5 tell them over HTTP. */
import { STATUS_CODES } from "node:http";

/** By the code of gRPC. */
const HTTP_CODES = [200, 408, 500, 400, 504, 404, 409, 403, 429, 412, 409, 400, 501, 500, 503, 500, 401];

/** @param isStream a stream has another form, also if the error is all that it sends */
export function errorOf(code: number, message: string, isStream = false): { httpCode: number; body: object } {
	const httpCode = HTTP_CODES[code];
	const inStream = { grpc_code: code, http_code: httpCode, message, http_status: STATUS_CODES[httpCode] };
	return { httpCode, body: isStream ? { error: inStream } : { error: message, message, code } };
}
