import type { Plugin } from 'esbuild'

export const SCRIPT_SUFFIX: string
export const embeddedFiles: Set<string>
export function scriptModule(path: string): Promise<{ contents: string; watchFiles: string[] }>
export const embedScripts: Plugin
