/** Converts styled rows to text with the escape sequences that the terminal UI library `blessed` understands. */
import { renderRow, type Style, type StyledRow, toDisplayable } from '../tui/style/styled-text.ts'

/** Escape code for grey text. It replaces the dim attribute of the 16-colour palette, which blessed does not support. */
const GREY = '\x1b[90m'
const RESET = '\x1b[0m'

export function toBlessedText(rows: readonly StyledRow[], style: Style): string {
  return rows
    .map((row) =>
      row
        .map((part) =>
          part.tone === 'dim' && style.palette === 'sixteen' ? grey(toDisplayable(part.text, style), style) : renderRow([part], style),
        )
        .join(''),
    )
    .join('\n')
}

function grey(text: string, { colour }: Style): string {
  return colour && text !== '' ? `${GREY}${text}${RESET}` : text
}
