/**
 * One letter beside the nodes stands for a command: so people learn the language by using the keys. Who types a whole command there wants that
 * command, and none for each of its letters.
 */
import type { World } from './screen-state.ts'

/** A letter that was pressed just now. */
export interface Letter {
  readonly char: string
  /** What it will run when nothing follows it; null: it has done what it does. */
  readonly command: string | null
  /** Monotonic milliseconds. */
  readonly atMs: number
}

/** Nobody presses two keys on purpose within so many milliseconds: that is a paste, or a program. */
const FASTER_THAN_A_HAND_MS = 40

/** Whether a command begins so. */
export function beginsCommand(text: string, { complete }: Pick<World, 'complete'>): boolean {
  const [word = ''] = text.split(' ')
  return word !== '' && complete(word, word.length).candidates.length > 0
}

/** The keys that somebody may well press right after a letter: those that undo it. */
const UNDONE_BY: Readonly<Record<string, string>> = { k: 'r', r: 'k', s: 's', p: 'ph', h: 'p' }

/** Whether `text` after the letter makes it the beginning of a line rather than a key. */
export function goesOn(letter: Letter, text: string, world: World): boolean {
  const isFast = (world.nowMs ?? 0) - letter.atMs < FASTER_THAN_A_HAND_MS
  return isFast || beginsCommand(`${letter.char}${text}`, world) || isMistyped(letter, text)
}

/** `ksill`: two letters that begin no command and make no sense as two keys. `i` returns to the prompt. */
function isMistyped({ char, command }: Letter, text: string): boolean {
  return command !== null && /^[a-z]$/.test(text) && !`i${UNDONE_BY[char] ?? ''}`.includes(text)
}

/** The command that a letter stands for. */
export function commandFor(node: string | null, char: string, { nodes, bent }: Pick<World, 'nodes' | 'bent'>): string | null {
  if (node === null) return null
  const asleep = nodes.find(({ id }) => id === node)?.state === 'asleep'
  switch (char) {
    case 'k':
      return `kill ${node}`
    case 'r':
      return `restart ${node}`
    case 's':
      return `${asleep ? 'wake' : 'sleep'} ${node}`
    case 'p':
      return isCutOff(node, nodes, bent) ? 'heal' : `isolate ${node}`
    case 'h':
      return 'heal'
    default:
      return null
  }
}

/** From every other node, both ways: beside one that is isolated each of the others has cut links too. */
function isCutOff(node: string, nodes: World['nodes'], bent: World['bent']): boolean {
  const cut = new Set(bent.filter((link) => link.cut).map(({ from, to }) => `${from}>${to}`))
  const others = nodes.filter(({ id }) => id !== node)
  return others.length > 0 && others.every(({ id }) => cut.has(`${node}>${id}`) && cut.has(`${id}>${node}`))
}
