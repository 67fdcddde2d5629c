import * as zlib from 'node:zlib'
import { portableCrc32 } from '../portable-crc32.ts'

/** Node's native CRC-32, with a fallback for Node 22.0 and 22.1, where a named import of it would fail at load time. */
export const crc32: typeof portableCrc32 = (zlib as { readonly crc32?: typeof portableCrc32 }).crc32 ?? portableCrc32
