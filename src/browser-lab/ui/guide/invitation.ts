/** The commands that the first screen of a free lab invites, one at a time. */
import { printable } from '../../../util/text-width.ts'
import type { PictureScene, TimelineMark } from '../../messages.ts'

export interface Invitation {
  readonly text: string
  /** Absent while the user should only watch. */
  readonly action?: { readonly label: string; readonly line: string }
}

const TIME_COMMAND = /^(?:speed|step)\b/

/** Returns null once the user has followed all invitations, or has done anything else. */
export function invitationOf(scene: PictureScene, marks: readonly TimelineMark[]): Invitation | null {
  const { banner, leaderLabels } = scene
  if (banner === null) return null
  const given = marks.flatMap((mark) => (mark.kind === 'command' && !TIME_COMMAND.test(mark.text) ? [mark.text] : []))
  const kill = `kill ${leaderLabels.lead}`
  const hasLeader = banner.tries.includes(kill)
  const lines = hasLeader ? [kill, ...banner.tries.filter((line) => line !== kill).slice(0, 1)] : banner.tries
  const line = lines[given.length]
  if (line === undefined || given.some((text, at) => text !== lines[at])) return null
  const claim = `These servers ${printable(banner.claim)}.`
  if (hasLeader) return failover(scene, claim, line, given.length > 0)
  return { text: given.length === 0 ? `${claim} Try this command:` : 'Watch the picture. Then try this:', action: { label: line, line } }
}

function failover({ leader, nodes, leaderLabels: { lead } }: PictureScene, claim: string, line: string, isKilled: boolean): Invitation {
  const isLed = nodes.some(({ id, state }) => id === leader && state === 'live')
  if (!isKilled)
    return isLed
      ? { text: `${claim} What if their ${lead} crashes?`, action: { label: `Kill the ${lead}`, line } }
      : { text: `${claim} Wait until they have a ${lead}.` }
  return isLed && nodes.some(({ state }) => state === 'dead')
    ? { text: `${leader} is the new ${lead}. Does the cluster still take writes?`, action: { label: line, line } }
    : { text: `The ${lead} is down. Watch how another server takes over.` }
}
