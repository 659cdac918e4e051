import { inspect } from 'node:util';

/** Converts the values of a queue. */
export interface Codec<T> {
  /** A string is stored as UTF-8. */
  encode(value: T): Uint8Array | string;
  /** If this throws, the item becomes a dead letter at once. */
  decode(payload: Buffer): T;
}

const UTF_8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

const text: Codec<string> = { encode: (value) => value, decode: (payload) => UTF_8.decode(payload) };
const bytes: Codec<Uint8Array> = { encode: (value) => value, decode: (payload) => payload };
const json: Codec<unknown> = { encode: (value) => JSON.stringify(value), decode: (it) => JSON.parse(text.decode(it)) };

/** `json` fits a Java class or record, and `text` fits Java's `String`. */
export const codecs = { json, text, bytes } as const;

/** @internal */
export function toBase64<T>(codec: Codec<T>, value: T): string {
  const payload = codec.encode(value);
  if (typeof payload === 'string' ? !payload.isWellFormed() : !ArrayBuffer.isView(payload)) {
    throw new TypeError(`Expected a value that the codec turns into text or bytes, found ${inspect(value)}.`);
  }
  return Buffer.from(payload).toString('base64');
}
