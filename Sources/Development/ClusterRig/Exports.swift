// A user of the rig needs `ProgramPath` to find `aiond`.
@_exported public import ProgramRig
