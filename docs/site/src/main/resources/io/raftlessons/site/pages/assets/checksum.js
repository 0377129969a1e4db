// Computes the checksums by which the site notices that a text has changed.
'use strict';

/** Returns the CRC-32 of some bytes. @param {Uint8Array} bytes */
function crc32(bytes) {
  let crc = -1;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xEDB88320 : 0);
  }
  return ~crc >>> 0;
}

/** @param {string} text */
const utf8 = text => new TextEncoder().encode(text);
