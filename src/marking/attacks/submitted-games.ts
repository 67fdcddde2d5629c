/** Reads the lines that a student played from the links and todo blocks of a submission. Nothing else in it can earn points. */

import { ASKED_COMMENT, PAUSE_COMMENT, REPAIR_COMMENT, TRY_COMMENT } from '../../course/challenges/saved-attack.ts'
import { todoFences } from '../../course/exercise-block-finder.ts'
import { parseLab } from '../../language/lab-file/lab-file-parser.ts'
import { readSteps } from '../../language/lab-file/lab-file-splitter.ts'
import { messageOf } from '../../util/error-message.ts'
import { shellQuote } from '../../util/io/command-hint.ts'
import type { AnswerKey } from '../answer-key.ts'
import { findStudentBlock } from '../submissions/block-extraction.ts'
import type { SubmissionFile } from '../submissions/file-discovery.ts'
import { findLinks, lessonOfLink } from '../submissions/link-finder.ts'
import type { SubmittedGame } from './attack-replay.ts'

/** What marking needs of the page, which is in a higher layer. */
export interface PageLinks {
  /** The build that the links of this version's pages carry. */
  readonly build: string
  /** Returns the names that a page may give to this lab. */
  namesOf(file: string): readonly string[]
  /** Returns null if the link has no run. Throws if it is damaged. */
  read(fragment: string): { readonly lines: readonly string[]; readonly build: string } | null
}

export interface SubmittedGames {
  readonly games: SubmittedGame[]
  /** Why a round that fails here gets no mark instead of 0. */
  doubt?: string | undefined
  /** Set if another version made a link. A move or a repair that fails here may have passed there. */
  otherVersion?: string
  /** Why a todo block cannot be played, by its name. */
  readonly rejected: Map<string, string>
}

const NO_RUN = 'the link only opens the challenge, as the one in the address bar does, or was cut short. Ask for the link from "Hand in"'

/** `names` are those that the key may have in a link. */
export function readGames({ file, content }: SubmissionFile, key: AnswerKey, names: readonly string[], page: PageLinks): SubmittedGames {
  if (!content.ok) return { games: [], rejected: new Map(), doubt: content.why }
  const found = readBlocks(file, content.text, key)
  const inHandout = findLinks(key.source.text)
  let whyNoGame = found.rejected.size === 0 ? 'it has no link to a run, and no block "lab todo attack"' : undefined
  const links = findLinks(content.text).filter((link) => !inHandout.includes(link))
  const own = links.filter((link) => names.includes(lessonOfLink(link) ?? ''))
  for (const fragment of own.length > 0 ? own : links) {
    const name = lessonOfLink(fragment)
    if (name === null) whyNoGame = 'the link is of a free lab, and not of this challenge'
    else if (!names.includes(name))
      whyNoGame = `the link is of another lab. If your page has this challenge under that name, add --lesson ${shellQuote(name)}`
    else if (!addLink(found, fragment, page)) whyNoGame = NO_RUN
  }
  if (found.games.length === 0) found.doubt ??= whyNoGame
  return found
}

/** Returns false if the link has no run. */
function addLink(found: SubmittedGames, fragment: string, page: PageLinks): boolean {
  try {
    const run = page.read(fragment)
    if (run === null) return false
    found.games.push({ lines: run.lines, from: 'link' })
    // A link in a handout stands for its empty blocks.
    found.rejected.clear()
    if (new URLSearchParams(fragment).has('finished')) found.doubt ??= 'the student has a better run. Ask for the link from "Hand in"'
    if (run.build !== page.build) found.otherVersion ??= `the link was made by version ${run.build}, and this is ${page.build}`
  } catch (error) {
    found.doubt = messageOf(error)
  }
  return true
}

function readBlocks(file: string, text: string, { source: key, context }: AnswerKey): SubmittedGames {
  const playable = text
    .replaceAll('\u00a0', ' ')
    .replaceAll(ASKED_COMMENT, '')
    .replaceAll(TRY_COMMENT, 'reset ')
    .replaceAll(REPAIR_COMMENT, 'reset ')
  const todos = todoFences(playable)
  const rejected = new Map<string, string>()
  if (todos.length === 0) return { games: [], rejected }
  const lines = ['attack', 'repair'].flatMap((name) => {
    const block = findStudentBlock(todos, name, file, '')
    if (typeof block !== 'string') return readSteps(block.fence).steps.map(({ source }) => source.trim())
    rejected.set(name, block)
    return []
  })
  // A saved lab has its repair after the moves, and no block for it.
  if (!todos.some(({ name }) => name === 'repair')) rejected.delete('repair')
  const isPause = (line: string): boolean => /^wait\s/.test(line) && line.endsWith(PAUSE_COMMENT)
  // The key's name is passed because a lab without a title is named after its file.
  const parsed = parseLab(text, key.file, context)
  const doubt = parsed.ok && parsed.lab.title !== key.lab.title ? `"${parsed.lab.title}" seems to be another lab` : undefined
  const game: SubmittedGame = { lines: lines.filter((line) => !isPause(line)), from: 'lab' }
  return { games: rejected.has('attack') ? [] : [game], rejected, doubt }
}
