/** Turns a moment of the run into the lab that "Download as lab" gives. */

import { savedAttackOf } from '../../course/challenges/saved-attack.ts'
import { labTextOf } from '../../lab/commands/saved-session.ts'
import type { FromWorker } from '../messages.ts'
import type { Frame } from './timeline.ts'

/** `first` is the run's first moment, which has a challenge's settings before any repair. */
export async function labDownloadOf(frame: Frame, first: Frame = frame): Promise<FromWorker> {
  const { session, isAfterReset, lesson: play } = frame
  if (play?.game !== undefined) return { type: 'lab', text: savedAttackOf(play.game, { ...first.session.setup, title: play.lesson.title }) }
  const saved = await labTextOf(session, 'session.md')
  if (!saved.ok) return { type: 'declined', why: saved.why }
  const caveats = [...(isAfterReset ? ['The lab begins after the last reset.'] : []), ...(saved.caveat === undefined ? [] : [saved.caveat])]
  return { type: 'lab', text: saved.text, ...(caveats.length > 0 && { caveat: caveats.join(' ') }) }
}
