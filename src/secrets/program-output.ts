/** Prepares the output of a user's program for the screen and the report. */
import { stripVTControlCharacters } from 'node:util'
import type { Secrets } from './secrets.ts'

/** Masks the secrets, and removes whatever a terminal would interpret. */
export function printableOutput(text: string, secrets: Pick<Secrets, 'mask'>): string {
  return secrets.mask(
    stripVTControlCharacters(text)
      .replaceAll('\t', '  ')
      .replace(/[^\P{Cc}\n]/gu, ''),
  )
}

/** Returns the name of the file, beside a program's log, that has the end of that log without the secrets. */
export function maskedLogName(id: string): string {
  return `${id}.masked.log`
}
