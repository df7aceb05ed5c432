import { isUtf8 } from "node:buffer";

/**
 * Decodes the text of a file: UTF-8, or UTF-16 with a byte-order mark; Windows line ends become `\n`. For another
 * encoding it throws an Error that explains what to do, so that no character is misread.
 */
export function decodeText(bytes: Uint8Array): string {
  return withPlainLines(new TextDecoder(encodingOf(bytes)).decode(bytes));
}

/** Byte-order marks are also found where files were joined; they mean nothing there. */
export function withPlainLines(text: string): string {
  if (!text.includes("\r") && !text.includes("\uFEFF")) return text;
  return text.replaceAll(/\r\n?/g, "\n").replaceAll(/^\uFEFF+/gm, "");
}

function encodingOf(bytes: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return "utf-16le";
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return "utf-16be";
  if (bytes.subarray(0, 1000).includes(0)) {
    throw new Error("it is neither UTF-8 nor UTF-16 with a byte-order mark; save it as UTF-8");
  }
  if (isUtf8(bytes)) return "utf-8";
  const lines = Buffer.from(bytes).toString("latin1").split("\n");
  const line = lines.findIndex((text) => !isUtf8(Buffer.from(text, "latin1"))) + 1;
  throw new Error(`line ${line} is not UTF-8 (perhaps a code page of Windows); save the file as UTF-8`);
}
