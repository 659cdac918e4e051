// Checks all JavaScript of the checkout. samples/bin/dev lint starts it in the root directory.
import { execFileSync, spawnSync } from 'node:child_process';
import fs from 'node:fs';

const COLUMNS_MAX = 120;
const BIOME = '.ci/lint/node_modules/@biomejs/biome/bin/biome';

const list = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '*.js', '*.mjs', '*.ts', '*.mts'];
const files = execFileSync('git', list, { encoding: 'utf8' }).split('\0').filter(fs.existsSync);

const options = [
  '--config-path=.ci/lint/rules.jsonc',
  '--error-on-warnings',
  ...(process.argv[2] === '--fix' ? ['--write'] : []),
];
process.exitCode =
  spawnSync(process.execPath, [BIOME, 'check', ...options, ...files], { stdio: 'inherit' }).status ?? 1;

// Biome does not wrap templates and comments, and has no rule for the length of a line.
for (const file of files) {
  for (const [index, line] of fs.readFileSync(file, 'utf8').split('\n').entries()) {
    if (line.length > COLUMNS_MAX) {
      console.error(`${file}:${index + 1}: Expected at most ${COLUMNS_MAX} columns, found ${line.length}.`);
      process.exitCode = 1;
    }
  }
}
