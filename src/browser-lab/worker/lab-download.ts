/** Turns a moment of the run into the lab that "Download as lab" gives. */

import { savedAttackOf } from '../../course/challenges/saved-attack.ts'
import { labTextOf } from '../../lab/commands/saved-session.ts'
import { commandNameOfLine } from '../../language/command-classification.ts'
import type { FromWorker } from '../messages.ts'
import { shownChecksOf } from './shown-checks.ts'
import type { Frame } from './timeline.ts'

/** `first` is the run's first moment, which has a challenge's settings before any repair. */
export async function labDownloadOf(frame: Frame, first: Frame = frame): Promise<FromWorker> {
  const { session, isAfterReset, lesson: play } = frame
  if (play?.game !== undefined) return { type: 'lab', text: savedAttackOf(play.game, { ...first.session.setup, title: play.lesson.title }) }
  const given = session.transcript.slice(0, session.length)
  // The page's slow motion is for watching, and would only make the lab twenty times longer. Steps need their stopped time, though.
  const hasSteps = given.some(({ text }) => commandNameOfLine(text) === 'step')
  const transcript = hasSteps ? given : given.filter(({ text }) => commandNameOfLine(text) !== 'speed')
  const checks = shownChecksOf(frame)
  // A check may read the keys, which it cannot do in stopped time.
  const closing = hasSteps && checks.lines.length > 0 ? { ...checks, lines: ['speed 1', ...checks.lines] } : checks
  const saved = await labTextOf({ ...session, transcript, length: transcript.length }, 'session.md', closing)
  if (!saved.ok) return { type: 'declined', why: saved.why }
  const caveats = [
    ...checks.lines.map((line) => `The line "${line}" fails if the new run has another result than this one.`),
    ...(isAfterReset ? ['The lab begins after the last reset.'] : []),
    ...(hasSteps ? ['It has steps, so it keeps its slow motion.'] : []),
    ...(saved.caveat === undefined ? [] : [saved.caveat]),
  ]
  return { type: 'lab', text: saved.text, ...(caveats.length > 0 && { caveat: caveats.join(' ') }) }
}
