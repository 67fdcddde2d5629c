/** The pictures of Dynamo mode that a lab can choose in place of the ring. */
import type { PictureSource } from '../../../protocol/mode-picture.ts'
import type { Picture } from '../../../protocol/public/picture-types.ts'
import { hintPicture } from './hint-picture.ts'
import { asDynamoStatus, type DynamoStatus } from './inspect-reply-types.ts'
import { mapPicture } from './map-picture.ts'
import { merklePicture } from './merkle-picture.ts'

const PICTURES: Readonly<Record<string, (statuses: readonly DynamoStatus[], source: PictureSource) => Picture>> = {
  trees: merklePicture,
  maps: mapPicture,
  hints: hintPicture,
}

export function dynamoPicture(source: PictureSource): Picture {
  const statuses = source.processes.flatMap(({ status }) => asDynamoStatus(status) ?? [])
  return PICTURES[source.settings.panel ?? '']?.(statuses, source) ?? {}
}
