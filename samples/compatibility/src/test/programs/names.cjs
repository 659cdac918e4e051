// Prints the public names that a TypeScript file exports: types and their members.
// Usage: node names.cjs TYPESCRIPT_PACKAGE FILE
const [typescript, file] = process.argv.slice(2);
const ts = require(typescript);

const program = ts.createProgram([file], { module: ts.ModuleKind.NodeNext, noLib: true, types: [] });
const checker = program.getTypeChecker();
for (const exported of checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)))) {
  console.log(exported.name);
  for (const member of checker.getDeclaredTypeOfSymbol(checker.getAliasedSymbol(exported)).getProperties()) {
    const isPrivate = member.declarations?.some(
      (it) => ts.getCombinedModifierFlags(it) & ts.ModifierFlags.NonPublicAccessibilityModifier,
    );
    if (!isPrivate && /^[a-z]/i.test(member.name)) console.log(`${exported.name}.${member.name}`);
  }
}
