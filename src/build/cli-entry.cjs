// The entry file of the command line, copied into each build as cli.cjs. It is CommonJS, which spares the start of the ES module loader.
const load = require('./chunk-loader.cjs')

// A command that failed or was interrupted exits at once.
process.on('exit', (code) => code === 0 && load.updateUserCache())

module.exports = load('./chunk-cli.cjs')
