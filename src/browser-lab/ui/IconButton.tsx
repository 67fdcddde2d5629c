/** A button with a line drawing. The drawings are paths, because fonts differ in the symbols that they have. */
import type { JSX } from 'preact'

const PATHS = {
  play: 'M6 4l10 6-10 6z',
  pause: 'M7 4v12M13 4v12',
  forward: 'M5 5l7 5-7 5zM15 5v10',
  back: 'M15 5l-7 5 7 5zM5 5v10',
  again: 'M4 3v4h4M4.3 7a6.5 6.5 0 1 1-.8 3.5',
  link: 'M8 12l4-4M9 5.5l1.3-1.3a3.9 3.9 0 0 1 5.5 5.5L14.5 11M11 14.5l-1.3 1.3a3.9 3.9 0 0 1-5.5-5.5L5.5 9',
  download: 'M10 3v10M6 9l4 4 4-4M4 16.5h12',
  alone: 'M3 7V3h4M13 3h4v4M17 13v4h-4M7 17H3v-4',
  beside: 'M3 4h14v12H3zM11 4v12',
  dark: 'M16.5 11.5A6.7 6.7 0 1 1 8.5 3.5a5.7 5.7 0 0 0 8 8z',
  light: 'M10 7a3 3 0 1 0 0 6 3 3 0 0 0 0-6M10 2v2M10 16v2M2 10h2M16 10h2M4.5 4.5l1 1M14.5 14.5l1 1M4.5 15.5l1-1M14.5 5.5l1-1',
  about: 'M10 2.5a7.5 7.5 0 1 0 0 15 7.5 7.5 0 0 0 0-15M10 9.5v4M10 6.5v.1',
  lessons: 'M10 5.5C8 4 5 4 3 4v11c2 0 5 0 7 1.5 2-1.5 5-1.5 7-1.5V4c-2 0-5 0-7 1.5v11',
  flag: 'M5 17V3.5h10l-2.5 3.5 2.5 3.5H5',
  previous: 'M12 4l-6 6 6 6',
  terminal: 'M4 6l4 4-4 4M10 15h6',
  controls: 'M3 6h14M3 14h14M7 3.5v5M13 11.5v5',
  picture: 'M3 4h14v12H3zM3 13.5l4-4 4 4 2-2 4 4M13 7.5v.1',
  diagram: 'M4 3v14M16 3v14M4 5l12 4.5L4 14',
  cluster: 'M10 3a2 2 0 1 0 .1 0M4.5 12.5a2 2 0 1 0 .1 0M15.5 12.5a2 2 0 1 0 .1 0M9 7l-3.5 5.5M11 7l3.5 5.5M6.5 14.5h7',
  menu: 'M3 5h14M3 10h14M3 15h14',
  close: 'M5 5l10 10M15 5L5 15',
} as const

export interface IconButtonProps {
  readonly icon: keyof typeof PATHS
  /** The accessible name. The style sheets decide where it is also visible. */
  readonly label: string
  readonly class?: string
  readonly disabled?: boolean
  readonly 'aria-expanded'?: boolean
  onClick(): void
}

export function IconButton({ icon, label, class: look = '', ...rest }: IconButtonProps): JSX.Element {
  return (
    <button type="button" class={`icon-button ${look}`} aria-label={label} title={label} {...rest}>
      <svg viewBox="0 0 20 20" aria-hidden="true">
        <path d={PATHS[icon]} />
      </svg>
      <span>{label}</span>
    </button>
  )
}
