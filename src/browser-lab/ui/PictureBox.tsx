/** Holds the cluster's picture or the space-time diagram. The picture is the only part of the page that is drawn for every moment. */

import type { JSX } from 'preact'
import { useCallback, useMemo, useRef } from 'preact/hooks'
import { isDiagram } from '../lesson/show-comment.ts'
import type { Moment, PictureScene } from '../messages.ts'
import { DiagramView } from './diagram/DiagramView.tsx'
import { linesOfPicture } from './lesson/brief-lines.ts'
import { FOOTER_LINES } from './picture/layout/frame.ts'
import { Picture } from './picture/Picture.tsx'
import { hasRun, hiddenPartsOf, viewsOf } from './shown-lab.ts'
import { useClient, useLab } from './use-lab.ts'

const NO_HIGHLIGHTS = { named: [], namesData: false }
const NO_SUBJECT = { only: [], panels: [] }

export function PictureBox(): JSX.Element {
  const views = useLab(viewsOf)
  const isLive = useLab(hasRun)
  return (
    <div class="picture-box" inert={!isLive}>
      {isDiagram(views) ? <DiagramView views={views} /> : <ClusterView />}
    </div>
  )
}

/** While a new session starts, the last picture of the old one stays. */
function ClusterView(): JSX.Element | null {
  const client = useClient()
  const { scene, moment } = useLab((state) => ({ scene: state.scene, moment: state.moment }))
  const { lesson, isAlone } = useLab((state) => ({ lesson: state.lesson, isAlone: state.isPictureAlone }))
  const hidden = useLab(hiddenPartsOf)
  const showsAll = useLab((state) => state.showsAll)
  // A highlight points at words of the card, which "Picture only" hides.
  const direction =
    lesson === null ? undefined : { ...lesson.direction, hidden, ...(isAlone && NO_HIGHLIGHTS), ...(showsAll && NO_SUBJECT) }
  const lines = useMemo(() => (lesson !== null && isAlone ? linesOfPicture(lesson, FOOTER_LINES) : undefined), [lesson, isAlone])
  const shown = useRef<{ readonly scene: PictureScene; readonly moment: Moment } | null>(null)
  const submit = useCallback((...lines: readonly string[]) => client.submit(...lines), [client])
  const hold = useCallback((isHeld: boolean) => client.send({ type: 'hold', isHeld }), [client])
  if (scene !== null && moment !== null) shown.current = { scene, moment }
  return shown.current && <Picture {...shown.current} direction={direction} lines={lines} submit={submit} hold={hold} />
}
