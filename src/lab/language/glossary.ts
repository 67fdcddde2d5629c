/** The words of the screen in plain sentences: what every mode has in common, and what the mode of this lab adds. */
import type { Term } from '../../modes/mode.ts'
import type { ModeWords } from './context.ts'
import { isWord } from './course-words.ts'

const COMMON: readonly Term[] = [
  { word: 'node', means: 'one server: a process of its own on this machine' },
  { word: 'f', means: 'how many nodes may fail while the store still works' },
  { word: 'healthy', means: 'an answer came through every node just now; degraded: through some; unhealthy: through none' },
  { word: 'predicted', means: 'the health that follows from the faults in force; what is observed comes a moment later' },
  { word: 'fault', means: 'what you broke: a node, a link, a clock or a disk. Each answer says how to undo it' },
  { word: 'c0', means: 'the client at this prompt; c1, c2 … are others that commands name with as=c1, l1 … those of a load' },
  { word: 'p50', means: 'half of the operations were faster than this; p99: all but one of a hundred' },
  { word: 'unknown', means: 'no answer came: the write may have happened, may happen later, or never' },
  { word: 'ribbon', means: 'health over time, with each fault as a mark under it' },
  { word: 'seed', means: 'decides every random choice: the same seed makes the same ones again' },
  { word: 'degraded', means: 'the store still answers, but not through every node, or a part of it is in trouble' },
  { word: 'unhealthy', means: 'the store gave no answer through any node just now' },
  { word: 'p99', means: '99 of a hundred operations took this long at most' },
  { word: 'state', means: 'the column that says whether the process of a node runs: starting, live, asleep, dead or restarting' },
  { word: 'starting', means: 'the process of the node has begun, and is not ready yet' },
  { word: 'live', means: 'the process of the node runs, whether the others can reach it or not' },
  { word: 'asleep', means: 'the process of the node is stopped and keeps its memory; wake lets it go on' },
  { word: 'dead', means: 'the process of the node has ended, and only its disk is left; restart begins a new one' },
  { word: 'restarting', means: 'the process of the node has ended, and a new one is on its way' },
  { word: 'role', means: 'the column that says what a node is to the others' },
  { word: 'memory', means: 'the column that says how much memory the process of a node uses' },
]

/** The protocol's words first. */
export function glossaryOf(mode: ModeWords): readonly Term[] {
  return [...(mode.glossary ?? []), ...COMMON]
}

/** All that a word means in this mode: `siblings` is a column, and the plural of `sibling`. */
export function termsOf(mode: ModeWords, asked: string): readonly Term[] {
  return glossaryOf(mode).filter(({ word }) => isWord(asked, word))
}

/** What it means in these modes, a line for each meaning: `lag` is not the same in all of them, so each line names its mode. */
export function meaningsIn(modes: readonly ModeWords[], asked: string): readonly string[] {
  const all = modes.flatMap(({ name, glossary = [] }) =>
    glossary.filter(({ word }) => isWord(asked, word)).map((term) => ({ name, ...term })),
  )
  const different = all.filter(({ means }, at) => all.findIndex((one) => one.means === means) === at)
  return different.map(({ name, word, means }) => `${word} in ${name} mode: ${means}`)
}

/** For a shell, where no mode runs. */
export function meaningsAnywhere(modes: readonly ModeWords[], asked: string): readonly string[] {
  const common = COMMON.filter(({ word }) => isWord(asked, word))
  return [...common.map(({ word, means }) => `${word}: ${means}`), ...meaningsIn(modes, asked)]
}
