# These pages come first when a search matches several equally well.
search:
  boost: 2
