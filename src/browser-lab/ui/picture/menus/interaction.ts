/** What the user is doing in the picture: which menu is open, or which nodes are chosen for a partition. */
import { useMemo, useRef, useState } from 'preact/hooks'
import type { EndpointId } from '../../../../protocol/machine.ts'
import type { Point } from '../geometry.ts'
import type { MenuItem, RequestSubject, Subject } from './menus.ts'

export interface Host {
  readonly isHeld: boolean
  submit(...lines: readonly string[]): void
  hold(isHeld: boolean): void
}

export interface Interaction {
  readonly popover: { readonly subject: Subject | RequestSubject; readonly at: Point } | null
  /** The first side of the partition that the user is choosing; null at other times. */
  readonly chosen: readonly EndpointId[] | null
}

export interface Actions {
  open(subject: Subject, at: Point): void
  choose(item: MenuItem): void
  run(...commands: readonly string[]): void
  togglePartition(): void
  close(): void
}

const IDLE: Interaction = { popover: null, chosen: null }

/** The actions keep their identity, so that the parts of the picture that use them need not be rendered again. */
export function useInteraction(host: Host): readonly [Interaction, Actions] {
  const [state, setState] = useState(IDLE)
  const latest = useRef({ host, state })
  latest.current = { host, state }
  const actions = useMemo((): Actions => {
    let isHolding = false
    const close = (): void => {
      if (isHolding) latest.current.host.hold(false)
      isHolding = false
      setState(IDLE)
    }
    const run = (...commands: readonly string[]): void => {
      latest.current.host.submit(...commands)
      close()
    }
    return {
      close,
      run,
      open(subject, at) {
        const { host, state } = latest.current
        if (state.chosen !== null && subject.kind !== 'messages') {
          if (subject.kind !== 'node') return
          const others = state.chosen.filter((id) => id !== subject.id)
          setState({ ...IDLE, chosen: others.length < state.chosen.length ? others : [...others, subject.id] })
          return
        }
        // `speed 0` takes effect too late to keep a message from arriving, and in the past it would discard the rest of the run.
        if ((subject.kind === 'message' || subject.kind === 'messages') && !host.isHeld) {
          isHolding = true
          host.hold(true)
        }
        setState({ ...IDLE, popover: { subject, at } })
      },
      choose(item) {
        if ('partitionFrom' in item) setState({ ...IDLE, chosen: [item.partitionFrom] })
        else if ('opens' in item) setState(({ popover }) => ({ ...IDLE, popover: popover && { ...popover, subject: item.opens } }))
        else if (item.staysOpen) latest.current.host.submit(...item.commands)
        else run(...item.commands)
      },
      togglePartition: () => setState(({ chosen }) => ({ ...IDLE, chosen: chosen === null ? [] : null })),
    }
  }, [])
  return [state, actions]
}
