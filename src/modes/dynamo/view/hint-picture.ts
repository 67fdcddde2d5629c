/** The picture for `panel=hints`: the preference list of the latest key, with the hints for that key. */
import { isNode } from '../../../protocol/endpoint-ids.ts'
import type { PictureSource } from '../../../protocol/mode-picture.ts'
import type { Picture, PictureItem, PictureRow } from '../../../protocol/public/picture-types.ts'
import { plural } from '../../../util/plural.ts'
import { picturedViews } from '../../shared/pictured-views.ts'
import { totalHintsOf } from './cluster-summary.ts'
import type { DynamoStatus } from './inspect-reply-types.ts'
import { mergedRingOf } from './ring-from-statuses.ts'
import { sanitizeForDisplay } from './text-format.ts'

const MAX_KEY_LENGTH = 12

export function hintPicture(statuses: readonly DynamoStatus[], source: PictureSource): Picture {
  const { request, settings } = source
  const nodes = picturedViews(source).filter(({ id }) => isNode(id))
  const ring = mergedRingOf(nodes, settings)
  if (ring === null || request === undefined) return {}
  const partition = ring.partitionOf(request.key)
  const replicas = ring.replicasOf(partition)
  const rows = ring.preferenceListOf(partition).map((id, at): PictureRow => {
    const status = statuses.find((each) => each.id === id)
    const listed = status?.hintedKeys ?? []
    const hints = listed.filter(({ key }) => key === request.key)
    const unlisted = status === undefined ? 0 : totalHintsOf(status) - listed.length
    const place: PictureItem = replicas.includes(id)
      ? { text: `${at + 1}. replica`, style: 'strong' }
      : { text: `${at + 1}. fallback`, tentative: true }
    return {
      label: id,
      items: [place, ...hints.map(({ replica }): PictureItem => ({ text: `hint for ${replica}`, style: 'warn' }))],
      ...(unlisted > 0 && { note: `${plural(unlisted, 'hint')} not searched` }),
    }
  })
  return { panels: [{ title: `Preference list of ${sanitizeForDisplay(request.key, MAX_KEY_LENGTH)}`, rows }], focus: 'panels' }
}
