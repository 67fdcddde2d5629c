/** The buttons that choose the annotations of the space-time diagram. */
import type { JSX } from 'preact'
import type { View } from '../../lesson/show-comment.ts'
import { useClient } from '../use-lab.ts'

/** Two annotations that would take the same place exclude each other. */
const ANNOTATIONS: readonly { readonly view: View; readonly label: string; readonly excludes: View }[] = [
  { view: 'lamport', label: 'Lamport', excludes: 'vectors' },
  { view: 'vectors', label: 'Vectors', excludes: 'lamport' },
  { view: 'chain', label: 'Causes', excludes: 'replies' },
  { view: 'replies', label: 'Quorum', excludes: 'chain' },
]

export function Annotations({ views }: { readonly views: readonly View[] }): JSX.Element {
  const client = useClient()
  return (
    <div class="annotations">
      {ANNOTATIONS.map(({ view, label, excludes }) => {
        const isOn = views.includes(view)
        const others = views.filter((one) => one !== view && one !== excludes)
        const toggle = (): void => client.chooseViews(isOn ? [...others, 'diagram'] : [...others, view])
        return (
          <button type="button" key={view} data-view={view} aria-pressed={isOn} onClick={toggle}>
            {label}
          </button>
        )
      })}
    </div>
  )
}
