/** Holds the picture. This is the only part of the page that is drawn for every moment. */
import type { JSX } from 'preact'
import { useCallback, useMemo, useRef } from 'preact/hooks'
import type { Moment, PictureScene } from '../messages.ts'
import { linesOfPicture } from './lesson/brief-lines.ts'
import { FOOTER_LINES } from './picture/layout/frame.ts'
import { Picture } from './picture/Picture.tsx'
import { hasRun, hiddenPartsOf } from './shown-lab.ts'
import { useClient, useLab } from './use-lab.ts'

const NO_HIGHLIGHTS = { named: [], namesData: false }

/** While a new session starts, the last picture of the old one stays, and takes no clicks. */
export function PictureBox(): JSX.Element {
  const client = useClient()
  const { scene, moment, isLive } = useLab((state) => ({ scene: state.scene, moment: state.moment, isLive: hasRun(state) }))
  const { lesson, isAlone } = useLab((state) => ({ lesson: state.lesson, isAlone: state.isPictureAlone }))
  const hidden = useLab(hiddenPartsOf)
  // A highlight points at words of the card, which "Picture only" hides.
  const direction = lesson === null ? undefined : { ...lesson.direction, hidden, ...(isAlone && NO_HIGHLIGHTS) }
  const hasLines = isAlone || hidden.includes('controls')
  const lines = useMemo(() => (lesson !== null && hasLines ? linesOfPicture(lesson, FOOTER_LINES) : undefined), [lesson, hasLines])
  const shown = useRef<{ readonly scene: PictureScene; readonly moment: Moment } | null>(null)
  const submit = useCallback((...lines: readonly string[]) => client.submit(...lines), [client])
  const hold = useCallback((isHeld: boolean) => client.send({ type: 'hold', isHeld }), [client])
  if (scene !== null && moment !== null) shown.current = { scene, moment }
  return (
    <div class="picture-box" inert={!isLive}>
      {shown.current !== null && <Picture {...shown.current} direction={direction} lines={lines} submit={submit} hold={hold} />}
    </div>
  )
}
