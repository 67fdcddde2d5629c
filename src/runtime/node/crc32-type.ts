/** CRC-32 (IEEE) of these bytes, continuing from `seed`. Injected, so that the node core needs no Node library. */
export type Crc32 = (bytes: Uint8Array, seed?: number) => number
