/** A modal dialog, which is open while it is mounted. The browser keeps the focus inside, and returns it afterwards. */
import './dialog.css'
import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { IconButton } from './IconButton.tsx'

export interface DialogProps {
  readonly title: string
  readonly isWide?: boolean
  readonly children: ComponentChildren
  onClose(): void
}

export function Dialog({ title, isWide = false, children, onClose }: DialogProps): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => dialog.current?.showModal(), [])
  const close = (): void => dialog.current?.close()
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: the click is on the backdrop, and Escape does the same
    <dialog
      ref={dialog}
      class={isWide ? 'page-dialog wide' : 'page-dialog'}
      aria-label={title}
      onClose={onClose}
      onClick={({ target }) => target === dialog.current && close()}
    >
      <div class="dialog-title">
        <h2>{title}</h2>
        <IconButton icon="close" label="Close" class="quiet icon-only" onClick={close} />
      </div>
      <div class="dialog-body">{children}</div>
    </dialog>
  )
}
