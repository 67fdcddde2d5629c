/** Holds the picture. This is the only part of the page that is drawn for every moment. */
import type { JSX } from 'preact'
import { useCallback, useRef } from 'preact/hooks'
import type { Moment, PictureScene } from '../messages.ts'
import { Picture } from './picture/Picture.tsx'
import { hasRun, hiddenPartsOf } from './shown-lab.ts'
import { useClient, useLab } from './use-lab.ts'

/** While a new session starts, the last picture of the old one stays, and takes no clicks. */
export function PictureBox(): JSX.Element {
  const client = useClient()
  const { scene, moment, isLive } = useLab((state) => ({ scene: state.scene, moment: state.moment, isLive: hasRun(state) }))
  const ofLesson = useLab(({ lesson }) => lesson?.direction)
  const hidden = useLab(hiddenPartsOf)
  const direction = ofLesson && { ...ofLesson, hidden }
  const isAlone = useLab(({ isPictureAlone }) => isPictureAlone)
  const listsRequests = direction !== undefined && (isAlone || hidden.includes('controls'))
  const shown = useRef<{ readonly scene: PictureScene; readonly moment: Moment } | null>(null)
  const submit = useCallback((...lines: readonly string[]) => client.submit(...lines), [client])
  const hold = useCallback((isHeld: boolean) => client.send({ type: 'hold', isHeld }), [client])
  if (scene !== null && moment !== null) shown.current = { scene, moment }
  return (
    <div class="picture-box" inert={!isLive}>
      {shown.current !== null && (
        <Picture {...shown.current} direction={direction} listsRequests={listsRequests} submit={submit} hold={hold} />
      )}
    </div>
  )
}
