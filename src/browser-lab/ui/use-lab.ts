/** Gives components the client and its state. */
import { createContext } from 'preact'
import { useContext, useLayoutEffect, useReducer, useRef } from 'preact/hooks'
import type { LabClient, LabNews } from './lab-client.ts'
import type { LabState } from './lab-state.ts'
import { shallowEqual } from './shallow-equal.ts'

export const ClientContext = createContext<LabClient | null>(null)

export function useClient(): LabClient {
  return useContext(ClientContext) as LabClient
}

/** The state changes 50 times a second. The component is drawn again only if the selected value, or one of its fields, has changed. */
export function useLab<T>(select: (state: LabState) => T): T {
  const client = useClient()
  const [, redraw] = useReducer<number, void>((count) => count + 1, 0)
  const value = select(client.state)
  const drawn = useRef({ select, value })
  drawn.current = { select, value }
  useLayoutEffect(() => client.listen(() => shallowEqual(drawn.current.value, drawn.current.select(client.state)) || redraw()), [client])
  return value
}

export function useNews(listener: (news: LabNews) => void): void {
  const client = useClient()
  const latest = useRef(listener)
  latest.current = listener
  useLayoutEffect(() => client.listen((news) => news !== null && latest.current(news)), [client])
}
