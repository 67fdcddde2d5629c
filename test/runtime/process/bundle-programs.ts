import { build } from 'esbuild'
import { embedScripts } from '../../../src/build/embedded-scripts.mjs'

/** Bundles each node program into `outdir` as `NAME.mjs`. */
export async function bundlePrograms(entryPoints: readonly string[], outdir: string): Promise<void> {
  await build({
    entryPoints: [...entryPoints],
    outdir,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    plugins: [embedScripts],
    platform: 'node',
    format: 'esm',
    // Define `require`, as the product's bundles do, because some dependencies of execa are CommonJS.
    banner: { js: "import{createRequire as makeRequire}from'node:module';const require=makeRequire(import.meta.url);" },
    target: 'node26',
  })
}
