/** Reads the keys of `--watch`, which are Vitest's. */
import { emitKeypressEvents, type Key } from 'node:readline'
import type { ReadStream } from 'node:tty'
import { suspendProcess } from '../../util/io/process-suspension.ts'

export type WatchAction = 'all' | 'failed' | 'help' | 'quit' | 'interrupt' | 'hang-up'

const ACTIONS: Readonly<Record<string, WatchAction>> = {
  a: 'all',
  r: 'all',
  '\r': 'all',
  '\n': 'all',
  f: 'failed',
  h: 'help',
  q: 'quit',
  '\x04': 'quit',
  '\x03': 'interrupt',
}
const CTRL_Z = '\x1a'

export const KEY_HELP = 'press a or enter to run all, f to run what failed, q to quit'

/** Returns a function that restores the terminal. */
export function readKeys(input: ReadStream, act: (action: WatchAction) => void): () => void {
  const onKey = (_: unknown, { sequence = '' }: Key): void => {
    const action = ACTIONS[sequence]
    if (action !== undefined) act(action)
    if (sequence !== CTRL_Z) return
    input.setRawMode(false)
    suspendProcess(0, () => input.setRawMode(true))
  }
  for (const event of ['end', 'error']) input.on(event, () => act('hang-up'))
  emitKeypressEvents(input)
  input.setRawMode(true).on('keypress', onKey)
  return () => void input.off('keypress', onKey).setRawMode(false).pause()
}
