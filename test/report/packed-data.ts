/** Opens the compressed parts of a report, so that tests can read and search them. */
import { gunzipSync } from 'node:zlib'
import type { PlayedRun } from '../../src/report/recording/picture/played-run.ts'

const unpack = (base64: string): string => String(gunzipSync(Buffer.from(base64, 'base64')))

/** Replaces each attribute value that is gzipped and in base64 with its content. */
export function unpacked(text: string): string {
  return text.replace(/(?<==")H4sI[\w+/=]+/g, unpack)
}

export function playedRunOf(page: string): PlayedRun {
  return JSON.parse(unpack(/ data-run="([^"]+)"/.exec(page)?.[1] ?? ''))
}
