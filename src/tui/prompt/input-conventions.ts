/** Rules for entered lines (quitting, clean-up of pasted text), shared by the interactive prompt and by commands piped to stdin. */
import { normalizeLine } from '../../language/parser/unicode-normalizer.ts'

/** A second ctrl-c within this time quits. */
export const DOUBLE_INTERRUPT_MS = 2000

/** Whether the whole line is `quit` or `exit`. Other uses of these words are left for the parser to reject. */
export function isQuitCommand(line: string): boolean {
  return /^(?:quit|exit)(?:\s*&)?(?:\s+#.*)?$/.test(line)
}

/** The `>` that precedes commands in a lab file, and is optional at the prompt. */
export const LAB_PROMPT = /^\s*>(?:\s+|$)/

/** Replaces typographic characters with ASCII, and strips surrounding whitespace and a copied `>` prompt. */
export function normaliseInputLine(text: string): string {
  return normalizeLine(text).text.trim().replace(LAB_PROMPT, '')
}
