"""Turns text files into string literals, so that a program needs no files beside it."""

def jfs_embed(name, srcs, out, header, element, function):
    """Defines `function`, which returns a span of `element`: the name and the text of each file."""
    native.genrule(
        name = name,
        srcs = srcs,
        outs = [out],
        cmd = """{
  echo '#include "%s"'
  echo 'std::span<const %s> %s() {'
  echo '  static constexpr %s kAll[] = {'
  for file in $(SRCS); do
    printf '{"%%s", R"asset(' "$$(basename $$file)"
    cat $$file
    echo ')asset"},'
  done
  echo '  };'
  echo '  return kAll;'
  echo '}'
} > $@""" % (header, element, function, element),
    )
