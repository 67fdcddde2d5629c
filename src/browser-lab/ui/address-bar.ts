/** Keeps the URL's fragment and the open lab in step, so that reload and Back work. */
import type { LabClient } from './lab-client.ts'
import { shallowEqual } from './shallow-equal.ts'
import { fragmentOf } from './shown-lab.ts'

/** Opens the lab that the fragment names. Each other mode or lesson gets an entry in the browser's history, and so does a run after a link. */
export function followAddress(client: LabClient): void {
  let isNavigating = false
  let before = client.state
  client.listen(() => {
    const { state } = client
    const { setup, link, scene, session } = before
    before = state
    if (state.setup === setup && state.link === link && state.scene?.mode === scene?.mode) return
    const hash = `#${fragmentOf(state)}`
    if (hash === location.hash) return
    const leavesLink = link !== null && state.session !== session
    if (isNavigating || (shallowEqual(state.setup, setup) && !leavesLink)) history.replaceState(null, '', hash)
    else history.pushState(null, '', hash)
  })
  const open = (): void => {
    isNavigating = true
    client.openLink(location.hash.slice(1))
    isNavigating = false
  }
  addEventListener('hashchange', open)
  open()
}
