/** Asks the worker for the shown run as a link or as a lab. */
import type { JSX } from 'preact'
import type { LabClient, LabNews } from '../lab-client.ts'
import { hasRun } from '../shown-lab.ts'

/** The two are placed apart, because on a phone the button's menu closes while the result stays. */
export interface ExportControls {
  readonly button: JSX.Element
  readonly result: JSX.Element | null
}

/** Resolves with null if the worker declines, which the notices show, or if the session ends first. */
export function requestExport<As extends 'link' | 'lab'>(client: LabClient, as: As): Promise<Extract<LabNews, { type: As }> | null> {
  return new Promise((resolve) => {
    const unlisten = client.listen((news) => {
      const hasFailed = news?.type === 'declined' || !hasRun(client.state)
      if (news?.type !== as && !hasFailed) return
      unlisten()
      resolve(hasFailed ? null : (news as Extract<LabNews, { type: As }>))
    })
    client.send({ type: 'export', as })
  })
}
