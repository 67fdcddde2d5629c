/** Switches between the cluster's picture and the space-time diagram. */
import type { JSX } from 'preact'
import { isDiagram } from '../../lesson/show-comment.ts'
import { IconButton } from '../IconButton.tsx'
import { viewsOf } from '../shown-lab.ts'
import { useClient, useLab } from '../use-lab.ts'

export function ViewSwitch(): JSX.Element {
  const client = useClient()
  const showsDiagram = useLab((state) => isDiagram(viewsOf(state)))
  const toggle = (): void => {
    const returnsToLesson = isDiagram(client.state.lesson?.direction.views ?? []) !== showsDiagram
    client.chooseViews(returnsToLesson ? null : [showsDiagram ? 'cluster' : 'diagram'])
  }
  return (
    <IconButton
      icon={showsDiagram ? 'cluster' : 'diagram'}
      label={showsDiagram ? 'Cluster' : 'Diagram'}
      class="quiet view-switch"
      onClick={toggle}
    />
  )
}
