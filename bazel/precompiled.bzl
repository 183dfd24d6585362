"""Precompiled headers for g++."""

load("//bazel:cc.bzl", "WARNINGS")

def _precompiled_header_impl(ctx):
    toolchain = ctx.attr._toolchain[cc_common.CcToolchainInfo]
    header = ctx.actions.declare_file(ctx.label.name + ".h")
    ctx.actions.write(header, "".join(["#include <%s>\n" % name for name in ctx.attr.includes]))

    # g++ uses a precompiled header only under the flags that made it, and .bazelrc picks flags by a file's name. So
    # there is one variant for each kind of name, and g++ takes the one from NAME.h.gch/ that fits.
    # Even a warning can change a macro. If none fits, the build is only slower: --copt=-Winvalid-pch says why.
    files = [header]
    for suffix in ctx.attr.suffixes:
        source = ctx.actions.declare_file(ctx.label.name + suffix)
        ctx.actions.symlink(output = source, target_file = header)
        _, compiled = cc_common.compile(
            name = source.basename,
            actions = ctx.actions,
            cc_toolchain = toolchain,
            feature_configuration = cc_common.configure_features(ctx = ctx, cc_toolchain = toolchain),
            srcs = [source],
            user_compile_flags = WARNINGS + ["-x", "c++-header"],
            disallow_nopic_outputs = True,
        )
        files.append(ctx.actions.declare_file("%s.gch/%s" % (header.basename, source.basename)))
        ctx.actions.symlink(output = files[-1], target_file = compiled.pic_objects[0])
    return [CcInfo(compilation_context = cc_common.create_compilation_context(headers = depset(files)))]

precompiled_header = rule(
    implementation = _precompiled_header_impl,
    doc = "NAME.h with these system headers. A target that depends on it passes -include $(BINDIR)/PACKAGE/NAME.h.",
    attrs = {
        "includes": attr.string_list(),
        "suffixes": attr.string_list(doc = "Endings of the names of the sources that include it."),
        "_toolchain": attr.label(default = "@bazel_tools//tools/cpp:current_cc_toolchain"),
    },
    fragments = ["cpp"],
)
