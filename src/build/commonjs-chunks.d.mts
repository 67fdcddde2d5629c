export function toCommonJs(code: string, filename: string): string
