/** Reduces a scene to the processes and panels that a lesson's card is about. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Direction } from '../../lesson/direction.ts'
import type { PictureScene } from '../../messages.ts'

type Subject = Pick<Direction, 'only' | 'panels'>

export function isOfSubject(id: EndpointId, { only }: Pick<Subject, 'only'>): boolean {
  return only.length === 0 || only.includes(id)
}

/** A process that is dead or paused stays, since it may be the cause of what the others do. So do all, if the card names none of them. */
export function sceneOfSubject(scene: PictureScene, subject: Subject): PictureScene {
  if (subject.only.length === 0 && subject.panels.length === 0) return scene
  const namesProcess = scene.nodes.some(({ id }) => isOfSubject(id, subject))
  const nodes = scene.nodes.filter(({ id, state }) => !namesProcess || isOfSubject(id, subject) || state === 'dead' || state === 'asleep')
  const { picture } = scene
  if (picture?.panels === undefined || subject.panels.length === 0) return { ...scene, nodes }
  const panels = picture.panels.filter(({ title }) => subject.panels.some((text) => title.toLowerCase().includes(text)))
  return { ...scene, nodes, picture: { ...picture, panels } }
}
