/** The page's layout. */
import type { JSX } from 'preact'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { LabClient } from './lab-client.ts'
import { Picture } from './picture/Picture.tsx'

export function App({ client }: { readonly client: LabClient }): JSX.Element {
  const [{ phase, scene, moment }, setState] = useState(client.state)
  const terminal = useRef<HTMLDivElement>(null)
  useEffect(() => client.listen(() => setState(client.state)), [client])
  useLayoutEffect(() => client.terminal.attach(terminal.current as HTMLDivElement), [client])
  return (
    <main data-phase={phase.name} data-health={scene?.observed?.state}>
      <div class="picture-box">
        {scene !== null && moment !== null && <Picture scene={scene} moment={moment} submit={(...lines) => client.submit(...lines)} />}
      </div>
      <div class="terminal-pane" ref={terminal} />
    </main>
  )
}
