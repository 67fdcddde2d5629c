import { createHash } from 'node:crypto'

/** Returns the source expression with which a content security policy allows an inline script that has exactly this text. */
export function scriptHash(script: string | Buffer): string {
  return `'sha256-${createHash('sha256').update(script).digest('base64')}'`
}
