/** Chooses the layout that the mode's picture asks for, and pulls the sides of a partition apart where that layout allows it. */
import type { EndpointId } from '../../../../protocol/machine.ts'
import type { PictureGroup } from '../../../../protocol/public/types.ts'
import type { PictureScene } from '../../../messages.ts'
import type { Size } from '../geometry.ts'
import { separatedSides } from '../network.ts'
import { ellipseSeating } from './ellipse-seats.ts'
import { ringSeating } from './ring-seats.ts'
import type { Seating } from './seats.ts'
import { splitSeating } from './split-seats.ts'
import { tierSeating } from './tier-seats.ts'

export function groupsOf({ picture, parts }: PictureScene): readonly PictureGroup[] {
  return picture?.groups ?? parts?.groups.map(({ name, nodes }) => ({ name, members: nodes })) ?? []
}

export function seatingOf(scene: PictureScene, clients: readonly EndpointId[], size: Size, em: number): Seating {
  const { picture = {}, nodes } = scene
  const cast = { processes: nodes.map(({ id }) => id), groups: groupsOf(scene).map(({ members }) => members), clients }
  if (picture.ring !== undefined) return ringSeating(cast, picture, size, em)
  const sides = separatedSides(scene, clients)
  if (picture.tiers !== undefined) return tierSeating(cast, picture, sides, size, em)
  return sides.length > 0 ? splitSeating(cast, sides, size, em) : ellipseSeating(cast, size, em)
}
