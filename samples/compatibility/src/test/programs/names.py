"""Prints the public names of quorate_client: classes, their members, and the parameters of their methods."""

import inspect

import quorate_client

for name, exported in vars(quorate_client).items():
    if inspect.isclass(exported):
        print(name)
        fields = {field for base in exported.__mro__ for field in inspect.get_annotations(base)}
        # An attribute that the constructor assigns is not in the class.
        constructor = getattr(exported.__init__, "__code__", None)
        source = inspect.getsource(exported) if constructor else ""
        assigned = {word for word in constructor.co_names if f"self.{word} = " in source} if constructor else set()
        for member in {*dir(exported), *fields, *assigned}:
            if member == "__init__" or not member.startswith("_"):
                print(f"{name}.{member}")
                if inspect.isfunction(method := getattr(exported, member, None)):
                    for parameter in inspect.signature(method).parameters:
                        print(f"{name}.{member}({parameter})")
